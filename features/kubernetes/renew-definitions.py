#!/usr/bin/env python3
"""Writes the definitions of the built-in kinds from what Kubernetes publishes.

Usage: renew-definitions.py VERSION, such as 0.34.3. It needs `go`, and a `kubectl` that is connected to a
kube-apiserver of that release (1.34.3) without custom resources.

OpenAPI does not tell the numbers of fields in protobuf, nor which empty values are left out of JSON. Both are read
from the tags of the Go types.
"""
import collections
import json
import pathlib
import re
import subprocess
import sys

TARGET = pathlib.Path(__file__).parent / "src/main/resources/io/althing/feature/kubernetes/schema"
MODULES = ["api", "apimachinery", "apiextensions-apiserver", "kube-aggregator"]
STRUCT = re.compile(r"^type (\w+) struct \{\n(.*?)^\}", re.M | re.S)
FIELD = re.compile(r"^\t(?:\w+\s+)?([\w.*\[\]]+)\s+`(.*)`", re.M)


def run(*command):
    return json.loads(subprocess.check_output(command))


def structs(folder):
    sources = (file.read_text() for file in sorted(folder.glob("*.go")) if not file.name.endswith("_test.go"))
    return {name: body for source in sources for name, body in STRUCT.findall(source)}


def tags(package, name, outer=""):
    """Returns the number and the options of each field, in the order of the Go type."""
    fields = {}
    for go_type, tag in FIELD.findall(package.get(name, "")):
        json_name, *options = re.search(r'json:"([^"]*)"|$', tag).group(0)[6:-1].split(",")
        number = re.search(r'protobuf:"\w+,(\d+)', tag)
        number = outer + number.group(1) if number else "0"
        if go_type.endswith("TypeMeta"):
            fields.update(kind="0 omitempty", apiVersion="0 omitempty")
        elif not json_name:
            fields.update(tags(package, go_type, number + "."))
        elif json_name != "-":
            options = [each for each in options if each.startswith("omit")]
            fields[json_name] = " ".join([number] + ["pointer"] * go_type.startswith("*") + options)
    return fields


def main(version):
    folders = {each: run("go", "mod", "download", "-json", f"k8s.io/{each}@v{version}")["Dir"] for each in MODULES}
    packages = collections.defaultdict(dict)
    for path in run("kubectl", "get", "--raw", "/openapi/v3")["paths"]:
        if re.fullmatch(r"apis?/(.*/)?v\d+", path):
            for name, schema in run("kubectl", "get", "--raw", "/openapi/v3/" + path)["components"]["schemas"].items():
                package, _, name = name.rpartition(".")
                packages[package][name] = schema
    for file in TARGET.glob("*.tsv"):
        file.unlink()
    for package, schemas in packages.items():
        module, *path = package.split(".")[2:]
        go_types = structs(pathlib.Path(folders[module], *path))
        with open(TARGET / (package + ".tsv"), "w") as file:
            for name, schema in sorted(schemas.items()):
                fields = tags(go_types, name) if "properties" in schema else {}
                assert set(fields) == set(schema.get("properties", {})), (package, name, fields)
                print(name, *(json.dumps(each, separators=(",", ":")) for each in (schema, fields)), sep="\t", file=file)


main(sys.argv[1])
