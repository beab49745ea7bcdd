/** Writes the rules that tell a task who the visitor is. */

export const VISITOR = `tcp-request session set-var-fmt(sess.client) %[src]
  tcp-request session set-var-fmt(sess.forwarded) 'for=%[src];proto=https'
  tcp-request session set-var-fmt(sess.forwarded) 'for="[%[src]]";proto=https' if { var(sess.client) -m sub : }
  http-request del-header x-forwarded -m beg
  # Some servers read an underscore as a dash.
  http-request del-header x_forwarded -m beg
  http-request del-header x-real-ip
  http-request add-header x-forwarded-for %[var(sess.client)]
  http-request add-header x-forwarded-proto https
  http-request set-header forwarded %[var(sess.forwarded)]`;
