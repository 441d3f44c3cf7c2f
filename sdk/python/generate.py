"""Generates the packages althing.v1 and althing.etcd from the .proto files of this clone. `pip install` runs it."""

from pathlib import Path

from grpc_tools import protoc

here = Path(__file__).resolve().parent
roots = [here.parents[1] / "api/src/main/proto", here.parent / "proto"]
if not all(root.is_dir() for root in roots):
    raise SystemExit("The .proto files are missing. Install this package from a whole clone of Althing.")

includes = [f"-I{folder}" for folder in (*roots, Path(protoc.__file__).parent / "_proto")]
outputs = [f"--{kind}_out={here / 'src'}" for kind in ("python", "pyi", "grpc_python")]
files = [str(file) for root in roots for file in sorted(root.rglob("*.proto"))]
if protoc.main(["protoc", *includes, *outputs, *files]) != 0:
    raise SystemExit("The .proto files do not compile. See the errors above.")
for package in ("v1", "etcd"):
    (here / "src/althing" / package / "__init__.py").touch()
