"""Serves the wiki at a local port, so that a browser needs neither the demo's name servers nor its root certificate.

    proxy.py PORT HOST CA_FILE

Each line of standard input is the address to which HOST leads from then on. Ends with standard input.
"""

import contextlib
import http.client
import re
import socket
import ssl
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PORT, HOST, CA_FILE = int(sys.argv[1]), sys.argv[2], sys.argv[3]
REMOTE, LOCAL = f"https://{HOST}", f"http://localhost:{PORT}"
TLS = ssl.create_default_context(cafile=CA_FILE)
# The proxy sets these headers itself, or must not pass them on.
DROPPED = {"accept-encoding", "connection", "content-length", "host", "keep-alive", "transfer-encoding"}
address = ""


class Proxy(BaseHTTPRequestHandler):
    def forward(self) -> None:
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        headers = {name: value.replace(LOCAL, REMOTE) for name, value in self.headers.items() if name.lower() not in DROPPED}

        connection = http.client.HTTPConnection(HOST)
        try:
            connection.sock = TLS.wrap_socket(socket.create_connection((address, 443), 30), server_hostname=HOST)
            connection.request(self.command, self.path, sent or None, headers)
            answer = connection.getresponse()
            body = answer.read()
        except (OSError, http.client.HTTPException) as error:
            self.send_error(502, "The wiki does not answer", f"{error}. Reload this page in a few seconds")
            return
        finally:
            connection.close()

        # Links lead to this proxy. Uploaded files stay as they are.
        if not self.path.startswith("/images/"):
            body = body.replace(REMOTE.encode(), LOCAL.encode())
        self.send_response_only(answer.status)
        for name, value in answer.getheaders():
            if name.lower() not in DROPPED:
                self.send_header(name, re.sub("(?i); *secure", "", value.replace(REMOTE, LOCAL)))
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = forward

    def handle(self) -> None:
        # A browser that reloads no longer waits for its answer.
        with contextlib.suppress(ConnectionError):
            super().handle()

    def log_message(self, format: str, *args: object) -> None:
        pass


try:
    server = ThreadingHTTPServer(("127.0.0.1", PORT), Proxy)
except OSError as error:
    sys.exit(f"cannot listen on port {PORT}: {error}; choose another with PORT=")
threading.Thread(target=server.serve_forever, daemon=True).start()
for line in sys.stdin:
    address = line.strip()
