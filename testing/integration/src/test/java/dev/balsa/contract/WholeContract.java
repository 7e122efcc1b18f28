package dev.balsa.contract;

/** The parts of the contract that {@link ContractSuite} leaves out. */
interface WholeContract
    extends MapContract,
        ShutdownContract,
        UpdateContract,
        UnusualValuesContract,
        JdkOracleContract,
        LargeDataContract,
        BusyNeighborContract,
        CallContract,
        ClosingContract {}
