# The port and the service's label name the same address.
services:
  web:
    image: skep-test/web
    ports: ["127.0.0.1:8081:8080"]
    deploy:
      labels: { skep.publish.address: 127.0.0.1 }
