# The last release publishes a database only on purpose. The early ones refuse this label.
services:
  db:
    deploy:
      labels: ["skep.publish.bind=0.0.0.0:5432:5432/tcp"]
