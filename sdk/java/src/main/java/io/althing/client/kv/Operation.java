package io.althing.client.kv;

/// An operation on keys, alone or within a [Transaction].
public sealed interface Operation permits Get, Put, Delete, Transaction {}
