"""A shop whose orders a Celery worker confirms."""
