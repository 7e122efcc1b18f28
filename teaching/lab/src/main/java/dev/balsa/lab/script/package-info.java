/**
 * The scripted lab steps: the automatic run, crash rounds, failover measurements and the torture
 * test.
 */
@NullMarked
package dev.balsa.lab.script;

import org.jspecify.annotations.NullMarked;
