/// Real providers under Althing's client, and Althing's provider under real hosts.
@NullMarked
package io.althing.compatibility.terraform.provider;

import org.jspecify.annotations.NullMarked;
