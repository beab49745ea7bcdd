FROM django
WORKDIR /app
ENV DJANGO_SETTINGS_MODULE=shop.settings
COPY shop shop
RUN python3 -m compileall -q shop
CMD ["python3", "-m", "gunicorn.app.wsgiapp", "--bind=0.0.0.0:8000", "--threads=4", "shop.wsgi"]
