/**
 * Starts a cluster whose nodes, links and disks can fail, and the dashboard that shows it. The nodes run in this process or in
 * processes of their own.
 *
 * <p>Uses the dashboard library, core and both plug-ins.
 */
@NullMarked
package io.dynamo.examples.dashboard;

import org.jspecify.annotations.NullMarked;
