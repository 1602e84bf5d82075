"""The package's bills of materials and of ciphers, judged by CycloneDX's own library."""

import json
import re
import shutil
import subprocess
import tomllib
from pathlib import Path

import pytest
from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator
from packageurl import PackageURL
from support.demo import binary
from support.paths import ROOT

pytestmark = pytest.mark.long

BILLS = ROOT / "Packaging/bills.py"

# How swift-crypto, OpenSSL, PKCS #11, JOSE and NIO name algorithms, used here or not.
CIPHER = re.compile(
    r"""\b(?:
        (?:HMAC|HKDF)<[\w.]+> | (?:AES|Insecure|Curve25519|P256|P384|P521|KDF|HPKE|_RSA)\.\w+
      | ChaChaPoly | SHA\d\w* | (?:XWing)?ML(?:KEM|DSA)\w+
      | EVP_(?:aes|aria|bf|blake|camellia|chacha|des|md\d|rc\d|ripemd|sha|sm\d|PBE_|KDF)\w*
      | PKCS5_\w+ | BN_mod_exp\w* | (?<=")(?:AES|ARIA|BF|CAMELLIA|ChaCha20|DES|SM4)-[\w-]* | RC4
      | CKM_\w+ | [EHPR]S(?:256|384|512) | EdDSA | P-\d{3}
      | TLS1\w*_VERSION | tlsv1\d? | TLS_[A-Z]\w+_SHA\d* | (?:EC)?DHE?\+\w+
    )""",
    re.VERBOSE,
)


@pytest.fixture(scope="module")
def bills(module_path: Path) -> Path:
    subprocess.run([BILLS, binary(), module_path], check=True)
    return module_path


@pytest.fixture(scope="module")
def code() -> str:
    """The sources without their comments."""
    paths = [
        path for path in (ROOT / "Sources").rglob("*") if path.suffix in (".swift", ".c", ".h")
    ]
    return re.sub(r"(?m)^ *//.*", "", "".join(path.read_text() for path in paths))


def components(bill: Path) -> dict[str, dict]:
    assert JsonStrictValidator(SchemaVersion.V1_6).validate_str(bill.read_text()) is None
    listed = json.loads(bill.read_text())["components"]
    assert len({it["bom-ref"] for it in listed}) == len(listed)
    return {it["name"]: it for it in listed}


def test_the_bill_of_materials_has_what_is_linked_loaded_and_bundled(
    bills: Path, code: str
) -> None:
    parts = components(bills / "materials.cdx.json")
    for name, part in parts.items():
        address = PackageURL.from_string(part["purl"])
        assert (address.name, address.version) == (name, part.get("version"))
    imported = set(re.findall(r'package: "(.+?)"', (ROOT / "Package.swift").read_text()))
    assert imported | {"swift", "swift-nio-http2", "react", "scheduler"} <= parts.keys()
    # Resolved, and not linked.
    assert "async-http-client" not in parts
    assert parts["libssl3"]["scope"] == "required"

    loaded = set(re.findall(r'["/](lib\w+)\.so[.\d]*"', code))
    optional = [name for name, part in parts.items() if part.get("scope") == "optional"]
    assert loaded and all(any(name.startswith(it) for name in optional) for it in loaded)
    asked = re.findall(
        r"(?m)^(?:Depends|Recommends|Suggests):.*", BILLS.with_name("deb").read_text()
    )
    libraries = {name for name in parts if name.startswith(("lib", "zlib"))}
    assert libraries == set(re.findall(r"z?lib[\w+-]+", " ".join(asked)))


def test_every_cipher_in_the_sources_is_listed(bills: Path, code: str) -> None:
    listed = tomllib.loads(BILLS.with_name("ciphers.toml").read_text())
    entries = listed["algorithm"] + listed["tls"]
    assert components(bills / "ciphers.cdx.json").keys() == {it["name"] for it in entries}
    suites = {name for it in listed["tls"] for name in it["suites"]}
    spelled = {name for it in entries for name in it.get("spelled", [])}
    assert set(CIPHER.findall(code)) - suites == spelled
    for new in ("ChaChaPoly.seal(", "HMAC<SHA384>", "EVP_rc4()", '"AES-128-ECB"', "= .tlsv11"):
        assert set(CIPHER.findall(new)) - spelled - suites, new


def test_a_stripped_program_gets_no_bill(tmp_path: Path) -> None:
    program = shutil.copy("/bin/true", tmp_path / "sunny")
    done = subprocess.run([BILLS, program, tmp_path], capture_output=True, text=True, check=False)
    assert done.returncode == 1 and "is stripped" in done.stderr
    assert not list(tmp_path.glob("*.json"))
