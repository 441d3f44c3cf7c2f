/// Code that the SDK and members share: it copies between the API's messages and Java records,
/// classifies failures, and names the process. This package is internal, and can change in any
/// version.
@NullMarked
package io.althing.api.mapping;

import org.jspecify.annotations.NullMarked;
