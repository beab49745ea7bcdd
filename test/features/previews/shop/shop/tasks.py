from celery import Celery

app = Celery("shop", broker="redis://redis:6379/0")


@app.task
def confirm(order_id):
    from shop.models import Order

    Order.objects.filter(id=order_id).update(is_confirmed=True)
