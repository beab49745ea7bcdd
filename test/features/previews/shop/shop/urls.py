import os
import socket

from django.db import connection
from django.http import HttpResponse, JsonResponse
from django.urls import path

from shop.models import Order
from shop.tasks import confirm
from shop.version import VERSION


def index(request):
    with connection.cursor() as cursor:
        columns = connection.introspection.get_table_description(cursor, "shop_order")
    return JsonResponse(
        {
            "task": socket.gethostname(),
            "version": VERSION,
            "bytes": len(request.body),
            "banner": os.environ["BANNER"],
            "footer": os.environ["FOOTER"],
            "columns": [column.name for column in columns],
            "orders": Order.objects.filter(is_confirmed=True).count(),
        }
    )


def order(request):
    confirm.delay(Order.objects.create().id)
    return HttpResponse()


urlpatterns = [
    path("", index),
    path("order", order),
    path("health", lambda request: HttpResponse()),
]
