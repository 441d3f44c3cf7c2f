/// Where backups are stored: a directory or an S3 bucket. The AWS SDK is loaded only for a bucket.
@NullMarked
package io.althing.backup.storage;

import org.jspecify.annotations.NullMarked;
