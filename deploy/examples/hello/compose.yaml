# A site that says which server has answered, for docs/start/tutorial.md.
services:
  web:
    image: busybox:stable
    init: true
    environment:
      SERVER: "{{.Node.Hostname}}"
    command:
      - sh
      - -c
      - echo "Hello from $$SERVER" > /tmp/index.html && exec httpd -f -p 8000 -h /tmp
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:8000/"]
      interval: 5s
    deploy:
      replicas: 3
      labels:
        # The cluster itself signs the certificate of a name that ends in .test.
        skep.http: ${SITE:-hello.test}:8000
