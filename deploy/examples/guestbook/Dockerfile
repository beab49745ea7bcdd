FROM debian:12-slim
RUN apt-get update && apt-get install -y --no-install-recommends php-cli php-pgsql
COPY index.php /app/
STOPSIGNAL SIGINT
CMD ["php", "-S", "0.0.0.0:8000", "-t", "/app"]
