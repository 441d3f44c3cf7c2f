package io.althing.platform.encoding;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;

/// Generates a [RecordAccess] for a record, as a hidden class in the record's package. With
/// reflection instead, these calls would take a quarter of the time that a member needs to apply an
/// operation.
final class RecordAccessors {
    private static final int PUBLIC = ClassFile.ACC_PUBLIC;

    private final Class<?> type;
    private final RecordComponent[] components;

    private RecordAccessors(Class<?> type) {
        this.type = type;
        this.components = type.getRecordComponents();
    }

    static RecordAccess of(Class<?> record) {
        try {
            Class<?> generated = MethodHandles.privateLookupIn(record, MethodHandles.lookup())
                    .defineHiddenClass(
                            new RecordAccessors(record).classFile(), true, MethodHandles.Lookup.ClassOption.NESTMATE)
                    .lookupClass();
            return (RecordAccess) generated.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(record + " must be on the class path of the server", e);
        }
    }

    private byte[] classFile() {
        var split = MethodTypeDesc.of(CD_Object.arrayType(), CD_Object);
        var create = MethodTypeDesc.of(CD_Object, CD_Object.arrayType());
        return ClassFile.of()
                .build(
                        ClassDesc.of(type.getName() + "$Access"),
                        builder -> builder.withFlags(PUBLIC | ClassFile.ACC_FINAL)
                                .withInterfaceSymbols(describe(RecordAccess.class))
                                .withMethodBody(
                                        INIT_NAME,
                                        MTD_void,
                                        PUBLIC,
                                        code -> code.aload(0)
                                                .invokespecial(CD_Object, INIT_NAME, MTD_void)
                                                .return_())
                                .withMethodBody("componentsOf", split, PUBLIC, this::componentsOf)
                                .withMethodBody("create", create, PUBLIC, this::create));
    }

    /// Generates the bytecode for `return new Object[] {record.a, record.b}`.
    private void componentsOf(CodeBuilder code) {
        code.loadConstant(components.length).anewarray(CD_Object);
        for (int i = 0; i < components.length; i++) {
            ClassDesc plain = describe(components[i].getType());
            code.dup().loadConstant(i).aload(1).checkcast(describe(type));
            code.getfield(describe(type), components[i].getName(), plain);
            if (plain.isPrimitive()) {
                code.invokestatic(boxed(i), "valueOf", MethodTypeDesc.of(boxed(i), plain));
            }
            code.aastore();
        }
        code.areturn();
    }

    /// Generates the bytecode for `return new Record((A) components[0], (B) components[1])`.
    private void create(CodeBuilder code) {
        ClassDesc[] parameters =
                Arrays.stream(components).map(each -> describe(each.getType())).toArray(ClassDesc[]::new);
        code.new_(describe(type)).dup();
        for (int i = 0; i < parameters.length; i++) {
            code.aload(1).loadConstant(i).aaload().checkcast(boxed(i));
            if (parameters[i].isPrimitive()) {
                code.invokevirtual(boxed(i), parameters[i].displayName() + "Value", MethodTypeDesc.of(parameters[i]));
            }
        }
        code.invokespecial(describe(type), INIT_NAME, MethodTypeDesc.of(CD_void, parameters))
                .areturn();
    }

    private ClassDesc boxed(int component) {
        return describe(
                MethodType.methodType(components[component].getType()).wrap().returnType());
    }

    private static ClassDesc describe(Class<?> type) {
        return ClassDesc.ofDescriptor(type.descriptorString());
    }
}
