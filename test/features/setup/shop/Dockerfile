FROM php
COPY index.php /app/
STOPSIGNAL SIGINT
CMD ["php8.2", "-d", "extension=pgsql", "-d", "extension=igbinary", "-d", "extension=redis", "-S", "0.0.0.0:8000", "-t", "/app"]
