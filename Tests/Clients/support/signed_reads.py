"""An operator's signature on a request to the admin port."""

import secrets
import time
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from support.vault import OperatedCluster


def signed(cluster: OperatedCluster, request: str, at: int = 0) -> dict[str, str]:
    return signed_by(cluster.reader(), cluster.page("eu-1")["cluster"], request, at)


def signed_by(folder: Path, name: str, request: str, at: int = 0) -> dict[str, str]:
    """By the operator of a folder, for the node eu-1 of the named cluster."""
    nonce, at = secrets.token_hex(8), at or int(time.time() * 1000)
    text = f"request of an operator\ncluster {name}\nnode eu-1\nat {at}\nnonce {nonce}\n{request}"
    key: Any = serialization.load_pem_private_key((folder / "operator.key").read_bytes(), None)
    signature = key.sign(text.encode(), ec.ECDSA(hashes.SHA256()))
    return {
        "Sunny-Operator-Certificate": (folder / "operator.crt").read_bytes().hex(),
        "Sunny-Operator-Signature": f"{at} {nonce} {signature.hex()}",
    }
