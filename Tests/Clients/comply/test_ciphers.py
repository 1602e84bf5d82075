"""The vault's ciphers follow OpenSSL's configuration."""

import hashlib
import hmac
import subprocess
from pathlib import Path

import pytest
from support import demo
from support.paths import CLIENTS

RESULTS = [
    hashlib.sha256(b"abc").hexdigest(),
    hmac.new(b"abc", b"abc", "sha256").hexdigest(),
    # The tag of one block of zeros, under a key and a nonce of zeros.
    "d0d1c8a799996bf0265b98b5d48ab919",
]


def test_no_cipher_goes_past_the_configured_providers(tmp_path: Path) -> None:
    program, file = tmp_path / "ciphers", tmp_path / "openssl.cnf"
    source = CLIENTS / "support/ciphers.c"
    subprocess.run(["cc", "-Werror", "-o", program, source, "-lcrypto"], check=True)

    def run(*lines: str) -> list[str]:
        file.write_text("\n".join(["openssl_conf=init", "[on]", "activate=1", "[init]", *lines]))
        return subprocess.check_output([program], env={"OPENSSL_CONF": file}, text=True).split()

    assert run() == [*RESULTS, "direct"]
    refused = ["refused"] * 3 + ["provider"]
    assert run("alg_section=all", "[all]", "default_properties=fips=yes") == refused
    assert run("providers=all", "[all]", "base=on") == refused
    # Debian 12 has no FIPS module, so another one takes its name.
    stand_in = ["fips=other", "[other]", "module=legacy.so", "activate=1"]
    assert run("providers=all", "[all]", "default=on", *stand_in) == [*RESULTS, "provider"]


def test_missing_algorithms_are_named_at_the_start(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = tmp_path / "openssl.cnf"
    file.write_text("openssl_conf=init\n[init]\nproviders=all\n[all]\nbase=on\n[on]\nactivate=1\n")
    monkeypatch.setenv("OPENSSL_CONF", str(file))
    done = demo.run("cluster", "init", tmp_path / "shop", "--node", "a@eu=127.0.0.1:1")
    assert done.returncode == 78 and not (tmp_path / "shop").exists()
    assert "without SHA-256, HMAC-SHA-256, AES-256-GCM" in done.stderr
