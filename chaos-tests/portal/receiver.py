"""Receives events with the public libraries, until an order has a state. Fails on an event that they do not accept."""

import sys
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from cloudevents.http import from_http
from standardwebhooks import Webhook, WebhookVerificationError

PATIENCE_SECONDS = 400


def main(port: str, key_file: str, order: str, state: str) -> None:
    webhook = Webhook(Path(key_file).read_text().strip())
    received: list[tuple[bytes, dict[str, str]]] = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            received.append((self.rfile.read(int(self.headers["content-length"])), dict(self.headers)))
            self.send_response(204)
            self.end_headers()

        def log_message(self, *_: object) -> None:
            pass

    server = HTTPServer(("127.0.0.1", int(port)), Handler)
    server.timeout = 1
    end = time.monotonic() + PATIENCE_SECONDS
    while time.monotonic() < end:
        server.handle_request()
        if not received:
            continue
        body, headers = received.pop()
        webhook.verify(body, headers)
        try:
            webhook.verify(body.replace(b"de.verbund", b"de.fremdes"), headers)
            sys.exit("VOID: the library accepts a changed event")
        except WebhookVerificationError:
            pass
        event = from_http(headers, body)
        assert event["id"] == headers["webhook-id"], event
        if event["subject"] == f"orders/{order}" and event.data["state"] == state:
            print(f"{event['type']}: {event['subject']} is {state}, and its signature is valid")
            return
    sys.exit(f"no event said that {order} is {state}")


if __name__ == "__main__":
    main(*sys.argv[1:])
