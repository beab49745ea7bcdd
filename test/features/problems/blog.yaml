# A second application, which fills the pictures of the page.
services:
  app:
    image: blog/app:${BLOG_VERSION:-3.2.0}
    environment: { VERSION: "${BLOG_VERSION:-3.2.0}" }
    secrets: [session_key]
    healthcheck: { test: "wget -q -O /dev/null http://127.0.0.1:8080/health", interval: 10s }
    deploy:
      replicas: 3
      labels:
        skep.http: blog.test:8080
      resources:
        reservations: { cpus: "0.2", memory: 64M }
        limits: { memory: 256M }

  feeds:
    image: shop/worker:2.0.1
    command:
      - sh
      - -c
      - |
        trap exit TERM
        while sleep 2; do
          echo "{\"level\":\"info\",\"msg\":\"fetched feed\",\"feed\":$$((RANDOM % 40)),\"ms\":$$((RANDOM % 300))}"
        done
    deploy: { mode: global }

  sitemap:
    image: shop/worker:2.0.1
    command: [echo, wrote 412 addresses]
    deploy:
      mode: replicated-job
      labels:
        skep.cron: "* * * * *"

secrets:
  session_key: { external: true }
