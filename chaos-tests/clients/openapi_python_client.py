"""Tests the client from openapi-python-client. Arguments: API FOLDER NAME"""
import base64
import json
import ssl
import sys

api, folder, name = sys.argv[1:]
sys.path.insert(0, folder + "/openapi-python-client")
from verbund_api import Client
from verbund_api.api.changes import submit_envelope
from verbund_api.api.operation import get_status
from verbund_api.api.resources import (
    get_catalogue_entry,
    get_site,
    list_nodes,
    list_sites,
)
from verbund_api.models import Envelope

tls = ssl.create_default_context(cafile=folder + "/root.pem")
tls.load_cert_chain(folder + "/reader.pem", folder + "/reader.key")
client = Client(base_url=api, verify_ssl=tls)
sites = list_sites.sync(client=client).items
site = get_site.sync(sites[0].metadata.name, client=client)
assert site.spec.land == sites[0].spec.land and len(list_nodes.sync(client=client).items) == 1
assert get_status.sync(client=client).quorum.held
with open(f"{folder}/{name}.json") as file:
    envelope = json.load(file)

# The fault: the payload changes after signing. The control: the same calls succeed with the intact envelope.
payload = base64.b64decode(envelope["payload"]).replace(b'"title"', b'"titel"')
damaged = Envelope.from_dict(envelope | {"payload": base64.b64encode(payload).decode()})
refused = submit_envelope.sync_detailed(client=client, body=damaged)
assert refused.status_code == 403 and refused.parsed.type_.endswith("bad-signature"), refused
assert refused.parsed.detail, refused
assert get_catalogue_entry.sync_detailed(name, client=client).status_code == 404

done = submit_envelope.sync(client=client, body=Envelope.from_dict(envelope))
entry = get_catalogue_entry.sync(name, client=client)
assert entry.metadata.resource_version == done.outcome.accepted.changed.version
print(site.metadata.name, entry.spec.document["title"])
