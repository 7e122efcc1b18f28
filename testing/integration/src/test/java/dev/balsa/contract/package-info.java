/**
 * One test suite for the public API. {@link dev.balsa.contract.ContractSuite} combines its parts,
 * and each subclass runs them on one kind of deployment.
 */
@NullMarked
package dev.balsa.contract;

import org.jspecify.annotations.NullMarked;
