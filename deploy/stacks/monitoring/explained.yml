# SkepExplained names a service or a node that a problem covers. Nobody receives it: alertmanager.yml
# holds back the other alerts about that service or node. It outlasts them, as SkepProblem does.
groups:
  - name: skep-explained
    rules:
      - alert: SkepExplained
        expr: >-
          max by (service) (max_over_time(skep_problem_subject{service!="",
            kind=~"lost-node|quorum|update|crash-loop|rejected-tasks"}[35s]))
          or max by (node, node_id) (label_replace(
            max_over_time(skep_problem_subject{node_id!="", kind=~"lost-node|quorum"}[35s]),
            "node", "$1", "hostname", "(.*)"))
