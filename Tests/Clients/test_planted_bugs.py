"""The planted bugs still fit the sources, without a build."""

import subprocess
import sys
from pathlib import Path


def test_every_planted_bug_fits_the_sources() -> None:
    plant = Path(__file__).parents[1] / "Mutants" / "plant.py"
    done = subprocess.run([sys.executable, plant], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
