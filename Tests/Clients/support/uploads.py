"""Uploads and downloads of a merchant's files."""

import io

from support import wire


def upload(shop, contents, name="receipt.pdf", purpose="dispute_evidence", **options):
    file = io.BytesIO(contents)
    file.name = name
    return shop.v1.files.create({"purpose": purpose, "file": file}, options)


def download(shop, file, key=None):
    headers = {"Authorization": f"Bearer {key or shop.key}"}
    return wire.send(shop.demo.base, "GET", f"/v1/files/{file.id}/contents", None, headers)
