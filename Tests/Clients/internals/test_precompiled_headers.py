"""The C compiler of `make`, on a library in the shape of BoringSSL."""

import json
import os
import subprocess
from pathlib import Path

from support.paths import ROOT

SCRIPT = ROOT / "Packaging/clang"
PUBLIC = ["asn1", "bn", "bytestring", "digest", "err", "evp", "mem", "obj", "rand", "x509"]


def test_headers_are_compiled_again_when_one_is_replaced_by_an_older_file(tmp_path: Path) -> None:
    library = tmp_path / "my clone/Sources/CBoringSSL"
    built = tmp_path / "my clone/CBoringSSL.build"
    for folder in (library / "crypto", library / "include", built):
        folder.mkdir(parents=True)
    for name in PUBLIC:
        (library / f"include/CBoringSSL_{name}.h").touch()
    (library / "crypto/mem_internal.h").touch()
    header, source = library / "crypto/internal.h", library / "crypto/one.cc"
    paths = json.loads(subprocess.check_output(["swiftc", "-print-target-info"]))["paths"]
    clang = Path(paths["runtimeResourcePath"]).parents[1] / "bin/clang"

    def compile_expecting(value: int) -> int:
        """The time at which the headers were compiled."""
        source.write_text(f"static_assert(value == {value});\n")
        subprocess.run(
            [SCRIPT, f"-I{library}/include", "-c", source, "-o", built / "one.o"],
            env={**os.environ, "SUNNY_CLANG": str(clang)},
            check=True,
        )
        return (built / "precompiled-crypto.h.pch").stat().st_mtime_ns

    header.write_text("constexpr int value = 1;\n")
    assert compile_expecting(1) == compile_expecting(1)
    header.write_text("constexpr int value = 2;\n")
    os.utime(header, (1_000_000, 1_000_000))
    compile_expecting(2)
