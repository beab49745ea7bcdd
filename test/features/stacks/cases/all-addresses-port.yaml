services:
  web:
    image: skep-test/web
    ports: ["0.0.0.0:8082:8080"]
