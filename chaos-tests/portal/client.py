"""Orders a service, waits for it and ends the order, with the client that openapi-python-client has generated."""

import base64
import sys
import time

from portal_api import AuthenticatedClient
from portal_api.api.catalogue import list_services
from portal_api.api.orders import end_order, get_order, place_order
from portal_api.api.statements import list_statements
from portal_api.models import NewOrder, Order, OrderState, ServicePage, StatementPage


def until(client: AuthenticatedClient, state: OrderState) -> Order:
    for _ in range(120):
        order = get_order.sync("generated", client=client)
        if isinstance(order, Order) and order.state == state:
            return order
        time.sleep(0.5)
    sys.exit(f"the order did not become {state}: {order}")


def main(url: str, login: str) -> None:
    token = base64.b64encode(login.encode()).decode()
    client = AuthenticatedClient(url, token=token, prefix="Basic", raise_on_unexpected_status=True)
    services = list_services.sync(client=client)
    assert isinstance(services, ServicePage), services
    service = services.items[0]
    body = NewOrder(name="generated", entry=service.name, plan=service.offer.plans[0].name)
    placed = place_order.sync_detailed(client=client, body=body)
    assert placed.status_code == 201, placed
    assert until(client, OrderState.ORDER_STATE_ACTIVE).to_dict()["access"]["user"] == "app"
    statements = list_statements.sync(client=client)
    assert isinstance(statements, StatementPage) and statements.items, statements
    end_order.sync("generated", client=client)
    until(client, OrderState.ORDER_STATE_RETAINED)
    print("the generated client has ordered, polled and ended")


if __name__ == "__main__":
    main(*sys.argv[1:])
