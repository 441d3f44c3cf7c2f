#!/usr/bin/env bash
# Generates the folder api from the .proto files. With --check, it only checks that this folder is current.
# It needs Go, and the protoc of `pip install grpcio-tools`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

files=(althing/etcd/etcd.proto)
for file in ../../api/src/main/proto/althing/v1/*.proto; do files+=("althing/v1/${file##*/}"); done
go build -C internal/driver -o "$work/" tool

# The descriptors have no comments, so that editing a comment does not outdate the code.
python3 -m grpc_tools.protoc -I../../api/src/main/proto -I../proto --include_imports -o"$work/descriptors" "${files[@]}"
# Running the module would add a -I, which protoc does not need here.
PATH=$work:$PATH python3 -c 'import sys; from grpc_tools import protoc; sys.exit(protoc.main(sys.argv))' \
    --descriptor_set_in="$work/descriptors" --{go,go-grpc}_out=module=althing.io/sdk:"$work" "${files[@]}"
# Remove the version of protoc, so that every version generates the same files.
sed -E -i.old '/^\/\/.*protoc +v[0-9]/d' "$work"/api/*/*.go
rm "$work"/api/*/*.old

if [[ ${1:-} == --check ]]; then
    diff -rq api "$work/api" || { echo 'sdk/go/api is outdated: run sdk/go/generate.sh' >&2; exit 1; }
else
    rm -rf api
    mv "$work/api" api
fi
