"""Uses the wiki's pages as the person in the demo does.

    visit.py URL upload USER PASSWORD   logs in, and uploads a file
    visit.py URL find                   fails unless the wiki has that file
"""

import html
import re
import sys
from urllib.request import HTTPCookieProcessor, ProxyHandler, Request, build_opener

NAME, CONTENT = "Demo.txt", "This file was uploaded before the site was lost.\n"
BROWSER = build_opener(HTTPCookieProcessor(), ProxyHandler({}))


def load(page: str, form: str | None = None) -> str:
    headers = {"Content-Type": "multipart/form-data; boundary=next"} if form else {}
    request = Request(f"{sys.argv[1]}/index.php?title={page}", form.encode() if form else None, headers)
    with BROWSER.open(request, timeout=60) as answer:
        return str(answer.read().decode())


def submit(page: str, fields: dict[str, str]) -> None:
    """Loads a form, and sends it with its tokens."""
    inputs = [dict(re.findall(r'(\w+)="([^"]*)"', tag)) for tag in re.findall("<input[^>]*>", load(page))]
    tokens = {one["name"]: html.unescape(one["value"]) for one in inputs if one.get("name", "").endswith("Token")}

    form = ""
    for name, value in (tokens | fields).items():
        filename = f'; filename="{NAME}"' if name == "wpUploadFile" else ""
        form += f'--next\r\nContent-Disposition: form-data; name="{name}"{filename}\r\n\r\n{value}\r\n'
    load(page, form + "--next--\r\n")


if sys.argv[2] == "upload":
    submit("Special:UserLogin", {"wpName": sys.argv[3], "wpPassword": sys.argv[4], "wploginattempt": "1", "authAction": "login"})
    submit("Special:Upload", {"wpUploadFile": CONTENT, "wpDestFile": NAME, "wpSourceType": "file", "wpUpload": "1"})
if load(f"Special:Redirect/file/{NAME}") != CONTENT:
    sys.exit(f"the wiki does not have {NAME} as it was uploaded")
