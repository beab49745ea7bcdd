# Rewrites pg_dump's SQL for the user of another database: without owners and grants, and inside the
# caller's transaction. Fails unless the input is the whole dump of one database.

BEGIN { CREATES = "this dump creates its database; expected one of pg_dump without --create" }

function refuse(text) {
  print text > "/dev/stderr"
  refused = 1
  exit 1
}

# A function's body may change the owner of something else.
function is_owner_line() {
  if (type ~ /^(FUNCTION|PROCEDURE)$/ && index($0, "ALTER " type " ") != 1) return 0
  return /^ALTER [A-Z ]+ .* OWNER TO .*;$/
}

# The rows of a table stay as they are.
in_rows { in_rows = ($0 != "\\."); print; next }
/^COPY .* FROM stdin;$/ && type == "TABLE DATA" { in_rows = 1 }

!began && /^-- PostgreSQL database cluster dump$/ { refuse("this is a dump of pg_dumpall; expected one database, from pg_dump") }
/^-- PostgreSQL database dump$/ { began = 1 }
!began && NR > 5 { exit }
!began { next }
# pg_dump --clean --create drops the database before any comment on an object.
type == "" && /^DROP DATABASE / { refuse(CREATES) }
/^-- PostgreSQL database dump complete$/ { complete = 1; type = "" }

# pg_dump begins each object with such a comment.
/^-- (Data for )?Name: .*; Type: .*; Schema: .*; Owner: / && previous == "--" {
  if (type == "EXTENSION") print "SET ROLE :\"user\";"
  type = $0; sub(/.*; Type: /, "", type); sub(/; Schema: .*/, "", type)
  if (type == "DATABASE") refuse(CREATES)
  # Only the admin may create most extensions.
  if (type == "EXTENSION") print "RESET ROLE;"
  if (type == "COMMENT" && /^-- Name: EXTENSION /) type = "ACL"
}
{ previous = $0 }

type == "ACL" || type == "DEFAULT ACL" { next }
type != "TABLE DATA" && is_owner_line() { next }
/^(BEGIN|COMMIT);$/ && type ~ /^(BLOB|LARGE OBJECT)/ { next }
{ print }

END {
  if (refused) exit 1
  if (!began) refuse("the input is no dump; expected a file of pg_dump, and skep exec with -i")
  if (!complete) refuse("the dump ends early")
}
