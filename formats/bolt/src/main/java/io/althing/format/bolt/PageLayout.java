package io.althing.format.bolt;

/// Constants for the layout of a bbolt file. All numbers in the file are little-endian.
///
/// A file consists of pages of equal size, numbered from 0. The first two are meta pages. A branch
/// or leaf page has a header, then its elements, then the keys and values that the elements refer
/// to. The fields, with their sizes in bytes:
///
/// - Page header: page number (8), kind (2), number of elements (2), number of overflow pages that
///   follow (4).
/// - Leaf element: flags (4), offset (4), length of the key (4), length of the value (4).
/// - Branch element: offset (4), length of the key (4), number of the child page (8).
///
/// An offset is relative to the start of its element.
///
/// A bucket is a tree of such pages. Its parent stores it as a value: the number of the root page
/// (8) and a sequence number (8). A small bucket has no root page; its only leaf follows inline in
/// that value.
final class PageLayout {
    static final int PAGE_HEADER_BYTES = 16;
    static final int ELEMENT_BYTES = 16;
    static final int BUCKET_HEADER_BYTES = 16;

    static final int COUNT_AT = 10;
    static final int OVERFLOW_AT = 12;
    static final int KIND_AT = 8;

    static final int BRANCH = 0x01;
    static final int LEAF = 0x02;
    static final int META = 0x04;
    static final int FREELIST = 0x10;

    /// The flag that marks a leaf element whose value is a nested bucket.
    static final int IS_BUCKET = 0x01;

    static final int PAGE_BYTES_MIN = 1 << 10;
    static final int PAGE_BYTES_MAX = 1 << 16;

    /// The maximum length of a key, the same as in bbolt.
    static final int KEY_BYTES_MAX = 32_768;

    private PageLayout() {}
}
