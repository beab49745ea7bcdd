FROM php
COPY php.ini /etc/php/8.2/cli/
COPY php.ini fpm.conf /etc/php/8.2/fpm/
COPY *.php /app/
COPY migrations /app/migrations
CMD ["php-fpm8.2", "--nodaemonize", "--fpm-config", "/etc/php/8.2/fpm/fpm.conf"]
