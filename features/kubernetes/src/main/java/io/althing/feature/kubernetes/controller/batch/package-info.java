/// The controllers for Jobs and CronJobs.
@NullMarked
package io.althing.feature.kubernetes.controller.batch;

import org.jspecify.annotations.NullMarked;
