/// Records who uses what at one member, for all protocols, in bounded memory.
///
/// A protocol reports through the [ClientActivity] of a connection and the [RequestActivity] of a
/// request. [ActivityRecord] keeps the reports. The package `activity.view` builds the views of the
/// whole cluster from them.
@NullMarked
package io.althing.platform.activity;

import org.jspecify.annotations.NullMarked;
